# The overlay `small` with several brokers in each pod. Any other overlay can take the place of `small`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources: [../small]
components: [../../components/several-brokers]

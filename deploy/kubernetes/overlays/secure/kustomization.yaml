# The overlay `small` with TLS, logins and ACLs. It needs the Secret ottla-security: see `ottla manual kubernetes`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources: [../small]
components: [../../components/security]

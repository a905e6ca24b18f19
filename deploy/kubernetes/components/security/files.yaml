apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ottla
spec:
  template:
    spec:
      containers:
        - name: ottla
          env:
            - { name: OTTLA_CONFIG, value: /etc/ottla/node.yaml }
            # For `kubectl exec … -- ottla …`.
            - { name: OTTLA_PROFILE, value: /etc/ottla/profile.yaml }
            - { name: OTTLA_BOOTSTRAP_SERVER, value: '127.0.0.1:9093' }
          volumeMounts:
            # Kubernetes would not update a mount with subPath.
            - { name: security, mountPath: /etc/ottla, readOnly: true }
      volumes:
        - name: security
          # 288 is the mode 0440.
          secret: { secretName: ottla-security, defaultMode: 288 }

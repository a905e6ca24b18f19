# The bootstrap address.
# With two IP families, the address of a machine, which brokers advertise, need not be of the family that Services get by default.
apiVersion: v1
kind: Service
metadata:
  name: ottla-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  selector:
    app.kubernetes.io/name: ottla
    app.kubernetes.io/component: broker
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31080 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31180 }
---
# One service for each of ten brokers, so that an additional broker needs no other change. A service without a pod only reserves its ports.
# A broker can lead partitions before its pod is ready, because its other replicas are not in sync yet.
apiVersion: v1
kind: Service
metadata:
  name: ottla-0-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-0
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31090 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31190 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-1-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-1
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31091 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31191 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-2-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-2
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31092 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31192 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-3-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-3
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31093 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31193 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-4-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-4
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31094 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31194 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-5-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-5
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31095 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31195 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-6-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-6
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31096 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31196 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-7-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-7
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31097 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31197 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-8-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-8
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31098 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31198 }
---
apiVersion: v1
kind: Service
metadata:
  name: ottla-9-external
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: ottla-9
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: 31099 }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: 31199 }

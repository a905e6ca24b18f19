# Several brokers in each pod; brokers.yaml has their number. The ports of each additional broker are 10 higher.
# Those of eight brokers are always open, because surplus brokers need theirs while they are drained.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, labelSelector: app.kubernetes.io/component=broker }
    path: brokers.yaml
  - target: { kind: NetworkPolicy, name: ottla }
    path: network-policy.yaml
  # For the Services of the component `external`, if the overlay has it.
  - target: { kind: Service, name: ottla-0-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31100 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31200 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31110 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31210 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31120 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31220 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31130 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31230 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31140 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31240 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31150 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31250 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31160 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31260 } }
  - target: { kind: Service, name: ottla-1-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31101 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31201 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31111 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31211 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31121 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31221 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31131 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31231 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31141 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31241 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31151 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31251 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31161 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31261 } }
  - target: { kind: Service, name: ottla-2-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31102 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31202 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31112 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31212 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31122 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31222 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31132 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31232 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31142 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31242 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31152 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31252 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31162 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31262 } }
  - target: { kind: Service, name: ottla-3-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31103 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31203 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31113 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31213 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31123 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31223 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31133 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31233 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31143 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31243 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31153 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31253 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31163 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31263 } }
  - target: { kind: Service, name: ottla-4-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31104 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31204 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31114 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31214 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31124 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31224 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31134 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31234 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31144 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31244 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31154 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31254 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31164 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31264 } }
  - target: { kind: Service, name: ottla-5-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31105 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31205 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31115 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31215 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31125 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31225 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31135 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31235 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31145 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31245 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31155 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31255 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31165 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31265 } }
  - target: { kind: Service, name: ottla-6-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31106 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31206 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31116 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31216 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31126 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31226 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31136 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31236 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31146 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31246 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31156 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31256 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31166 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31266 } }
  - target: { kind: Service, name: ottla-7-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31107 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31207 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31117 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31217 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31127 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31227 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31137 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31237 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31147 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31247 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31157 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31257 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31167 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31267 } }
  - target: { kind: Service, name: ottla-8-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31108 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31208 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31118 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31218 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31128 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31228 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31138 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31238 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31148 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31248 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31158 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31258 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31168 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31268 } }
  - target: { kind: Service, name: ottla-9-external }
    patch: |
      - { op: add, path: /spec/ports/-, value: { name: kafka-1, port: 19102, nodePort: 31109 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-1, port: 19103, nodePort: 31209 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-2, port: 19112, nodePort: 31119 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-2, port: 19113, nodePort: 31219 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-3, port: 19122, nodePort: 31129 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-3, port: 19123, nodePort: 31229 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-4, port: 19132, nodePort: 31139 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-4, port: 19133, nodePort: 31239 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-5, port: 19142, nodePort: 31149 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-5, port: 19143, nodePort: 31249 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-6, port: 19152, nodePort: 31159 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-6, port: 19153, nodePort: 31259 } }
      - { op: add, path: /spec/ports/-, value: { name: kafka-7, port: 19162, nodePort: 31169 } }
      - { op: add, path: /spec/ports/-, value: { name: grpc-7, port: 19163, nodePort: 31269 } }

topics:
  shop.orders:
    partitions: 3
    configs: { key.index.enable: true }
  shop.public.sales:
    partitions: 3
    configs: { cleanup.policy: compact }
  shop.report:
    configs: { cleanup.policy: compact }
queues:
  shop.receipts: { attempts: 5 }
  shop.shipments: { steps: true }
acls:
  - { principal: shop, topic: [shop.orders, shop.receipts], operations: [read, write] }
  - { principal: shop, group: [shop.receipts, shop.sales], operations: [read] }
  - { principal: shop, transactionalId: shop-, prefix: true, operations: [write] }
  - { principal: shop, topic: shop.orders.dead, operations: [write, create] }
  - { principal: shop, topic: shop.shipments, role: [adder, worker], steps: true }
  # The outbox
  - { principal: shop, topic: ottla-outbox, prefix: true, operations: [read, write, create, delete] }
  - { principal: shop, transactionalId: ottla-outbox, lock: ottla-outbox, prefix: true, operations: [write] }
  - { principal: shop, key: /ottla-outbox/, prefix: true, operations: [read, write, delete] }
  # The stream
  - { principal: shop, topic: shop.public.sales, group: shop-report, operations: [read] }
  - { principal: shop, topic: shop.report, operations: [write, describeConfigs] }
  - { principal: shop, topic: shop-report-, prefix: true, operations: [all] }
  # The workers of Connect, with `--group etl`
  - { principal: etl, topic: [shop.public.sales, shop.report], operations: [all] }
  - { principal: etl, topic: etl-, group: etl-, transactionalId: etl-, key: /connect/etl/, prefix: true, operations: [all] }

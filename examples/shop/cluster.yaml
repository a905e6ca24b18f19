topics:
  shop.orders:
    configs: { key.index.enable: true, retention.ms: -1 }
queues:
  shop.receipts: { attempts: 5 }
acls:
  - { principal: shop, topic: [shop.orders, shop.receipts], operations: [read, write] }
  - { principal: shop, group: shop.receipts, operations: [read] }
  - { principal: shop, transactionalId: shop-, prefix: true, operations: [write] }

topics:
  hotel.bookings:
    partitions: 3
    configs:
      retention.ms: 30d
      retention.bytes: 10GB

queues:
  hotel.emails:
    attempts: 3

schedules:
  - topic: hotel.emails
    name: arrivals
    cron: '0 7 * * *'
    timeZone: Europe/Berlin
    data: { report: arrivals }

schemas:
  hotel.bookings-value:
    file: booking.avsc

quotas:
  - user: hotel.web
    producer_byte_rate: 5MB

acls:
  - principal: hotel.web
    topic: hotel.
    prefix: true
    operations: [read, write]

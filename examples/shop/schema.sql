create table sales (id uuid primary key, country text not null);
create table report (country text primary key, sales bigint not null);
create publication shop for table sales with (publish_via_partition_root = true);

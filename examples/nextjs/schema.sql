create table stock (
  item text primary key,
  available integer not null constraint in_stock check (available >= 0)
);

create table orders (
  id serial primary key,
  item text not null constraint known_item references stock,
  state text not null default 'unpaid'
);

insert into stock values ('teapot', 100), ('unicorn', 0);

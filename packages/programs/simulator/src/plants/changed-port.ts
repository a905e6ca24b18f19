/** Returns a port, such as a store or a channel, with some of its functions replaced. The original stays as it is. */
export function changedPort<Port extends object>(port: Port, changes: Partial<NoInfer<Port>>): Port {
  return new Proxy(port, {
    get: (target, name) => {
      const value: unknown = Reflect.get(name in changes ? changes : target, name);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}

/** The rules of .oxlintrc.json that the linter does not have. */
import { layers } from './layers.mjs';

const pureFolders = layers.filter(({ pure }) => pure).map(({ path }) => `/packages/${path}/src/`);
const isPure = ({ filename }) => pureFolders.some((folder) => filename.replaceAll('\\', '/').includes(folder));

const isIn =
  (folders) =>
  ({ filename }) =>
    folders.test(filename.replaceAll('\\', '/'));

const forbid = (selector, message, applies = () => true) => ({
  create: (context) => (applies(context) ? { [selector]: (node) => context.report({ node, message }) } : {}),
});

/** In a class with the field `#guard`, each public method that waits passes its own name to the guard. The option lists the exceptions. */
const guardedCalls = {
  meta: { schema: [{ type: 'array', items: { type: 'string' } }] },
  create: (context) => ({
    ClassDeclaration({ id, body: { body: members } }) {
      const textOf = (node) => (node ? context.sourceCode.getText(node) : '');
      if (!members.some((member) => /#guard: CallGuard;$/.test(textOf(member)))) return;
      for (const { kind, key, computed, value } of members) {
        if (kind !== 'method' || computed || key.type !== 'Identifier' || !value.body || key.name === 'close') continue;
        if (!/^: (Promise|Async)/.test(textOf(value.returnType))) continue;
        if (context.options[0].includes(`${id.name}.${key.name}`)) continue;
        const guarded = new RegExp(`this\\.#guard\\.\\w+\\(\\s*(\\{\\s*method: )?'${key.name}'`);
        if (!guarded.test(textOf(value.body)))
          context.report({
            node: key,
            message: `Return this.#guard.run('${key.name}', options, () => …). See CallGuard.`,
          });
      }
    },
  }),
};

export default {
  meta: { name: 'ottla' },
  rules: {
    'guarded-calls': guardedCalls,
    'no-new-date': forbid("NewExpression[callee.name='Date'][arguments.length=0]", 'Read time from the Clock port.'),
    'no-own-turns': forbid(
      "NewExpression[callee.name='Promise'] > :function > CallExpression[callee.property.name='soon']",
      'Long work awaits backgroundStep. Only work that a client waits for awaits nextTurn.',
      isIn(/\/packages\/(broker|metadata)\//),
    ),
    'listeners-check-no-rights': forbid(
      "Identifier[name=/^(authorizer|authorize|permits|findPermitted|nodeCaller)$/], MemberExpression[property.name='refusal']:matches([object.name=/^(admission|groups)$/], [object.property.name=/^(admission|groups)$/])",
      'A listener only translates. Let a service check the right, so that all protocols have one rule.',
      isIn(/\/packages\/broker\/\w+-listener\//),
    ),
    'broker-only-assembles': forbid(
      "ClassDeclaration[id.name!='AssembledBroker'], SwitchStatement, CallExpression[callee.property.name=/^(handle|call|submit|reading|counter|gauge|histogram)$/]",
      'The package broker only assembles. State machines, calls between nodes and metrics belong in services or partitions.',
      isIn(/\/packages\/broker\/broker\//),
    ),
    'pure-waits-for-nothing': forbid(
      'AwaitExpression, :function[async=true]',
      'A pure package waits for nothing.',
      isPure,
    ),
  },
};

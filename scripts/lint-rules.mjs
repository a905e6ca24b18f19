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

const isInClients = isIn(/\/packages\/sdk\/(?!connect\/|http-guards\/|nestjs\/)[\w-]+\/src\//);
/** These files are the mechanism, run in a browser, or only settle the promise of one call. */
const isUncontained = isIn(
  /\/sdk\/(client-core\/src\/(faults|waiting|callbacks|http\/send-http)|admin\/src\/main|keys\/src\/browser)\.ts$/,
);

/** The ways to start work whose exception nobody catches. A handler that only settles a promise or does nothing cannot throw. */
const uncontainedWork = [
  "UnaryExpression[operator='void'] > CallExpression:not([callee.property.name=/^(add|delete|push|set)$/])",
  "ExpressionStatement > CallExpression[callee.property.name=/^(then|catch|finally)$/]:not([arguments.0.body.type='Identifier']):not([arguments.0.name='resolve'][arguments.1.name='reject'])",
  'CallExpression[callee.property.name=/^(addEventListener|addListener|on)$/]',
  "CallExpression[callee.property.name='once'][arguments.0.type='Literal']",
  'CallExpression[callee.name=/^(onAbort|queueMicrotask)$/]',
].join(', ');

/** A class of errors that an application can see states its name, which a minifier changes. See `PortableError`. */
const portableErrors = {
  create: (context) => ({
    ClassDeclaration({ id, superClass, body }) {
      if (
        !isInClients(context) &&
        !/\/(base\/src\/errors|sdk\/connect\/src)\//.test(context.filename.replaceAll('\\', '/'))
      )
        return;
      if (!superClass?.name?.endsWith('Error') || ['PortableError', 'FollowKeyError'].includes(id.name)) return;
      if (
        superClass.name !== 'Error' &&
        body.body.some(({ key, value }) => key?.name === 'ottlaName' && value?.value === id.name)
      )
        return;
      context.report({
        node: id,
        message: `Extend PortableError, and declare: static override readonly ottlaName: string = '${id.name}';`,
      });
    },
  }),
};

export default {
  meta: { name: 'ottla' },
  rules: {
    'contained-callbacks': forbid(
      uncontainedWork,
      'An exception here would end the process. Use detach or whenAborted of @ottla/client-core.',
      (context) => isInClients(context) && !isUncontained(context),
    ),
    'portable-errors': portableErrors,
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

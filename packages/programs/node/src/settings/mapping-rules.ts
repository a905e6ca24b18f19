/** Kafka's `ssl.principal.mapping.rules`: from the subject of a certificate to a user name. Pure. */

/** Returns the user name, or undefined if no rule gives one. */
export type MappingRules = (subject: string) => string | undefined;

const rule = /^\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/;

/** Returns the rules, or the mistake as the end of a sentence. */
export function parseMappingRules(text: string): MappingRules | string {
  const rules: MappingRules[] = [];
  for (let rest = text.trim() === '' ? 'DEFAULT' : text.trim(); rest !== '';) {
    const [whole, pattern, replacement = '', letters = ''] = rule.exec(rest) ?? [];
    if (whole === undefined) return `has "${rest}"; each rule is DEFAULT or RULE:<pattern>/<replacement>/[L|U]`;
    try {
      rules.push(pattern === undefined ? (subject) => subject : replacing(pattern, replacement, letters));
    } catch {
      return `has the pattern "${pattern ?? ''}", which is no regular expression of JavaScript`;
    }
    rest = rest.slice(whole.length);
  }
  return (subject) => {
    const name = rules.map((apply) => apply(subject)).find((result) => result !== undefined);
    return name === '' ? undefined : name;
  };
}

function replacing(pattern: string, replacement: string, letters: string): MappingRules {
  // Java writes the flag for any case into the pattern.
  const bare = pattern.replace(/^(\^?)\(\?i\)/, '$1');
  const whole = new RegExp(`^(?:${new RegExp(bare).source})$`, bare === pattern ? '' : 'i');
  return (subject) => {
    const groups = whole.exec(subject);
    if (groups === null) return undefined;
    const name = replacement.replace(
      /\\(.)|\$(\d)/g,
      (text, escaped?: string, digit?: string) =>
        escaped ?? (Number(digit) < groups.length ? (groups[Number(digit)] ?? '') : text),
    );
    if (letters === '') return name;
    return letters === 'L' ? name.toLowerCase() : name.toUpperCase();
  };
}

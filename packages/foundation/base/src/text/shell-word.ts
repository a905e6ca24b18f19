/** The text as one argument of a POSIX shell, for a command in a message. It gets quotes only if it needs them. */
export function shellWord(text: string): string {
  // zsh expands a word that begins with `=`.
  return /^(?!=)[\w.,:=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** Text for terminals and logs. Clients choose their ids, so any message may contain any character. */

/** Characters that move the cursor, change colours, begin a line or reverse the direction of the text. */
const controls = /[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g;
/** The control characters that `JSON.stringify` does not escape. */
const controlsInJson = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g;

/** One line in which control characters, also newlines, are visible: `\x1b`, `\x0a`, `\u202e`. */
export function printable(text: string): string {
  return text.replace(controls, (character) =>
    character <= '\u00ff' ? `\\x${hexOf(character, 2)}` : `\\u${hexOf(character, 4)}`,
  );
}

/** A JSON text with the same value and without control characters in its strings. */
export function printableJson(json: string): string {
  return json.replace(controlsInJson, (character) => `\\u${hexOf(character, 4)}`);
}

function hexOf(character: string, digits: number): string {
  return character.charCodeAt(0).toString(16).padStart(digits, '0');
}

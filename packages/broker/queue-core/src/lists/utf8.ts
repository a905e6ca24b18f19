/** Every runtime has these two, and the package uses no types of Node. */
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

export const decoder: { decode(bytes: Uint8Array): string } = new TextDecoder();
export const encoder: { encode(text: string): Uint8Array } = new TextEncoder();

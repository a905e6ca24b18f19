/** The web console, which runs in the browser. */
export {};

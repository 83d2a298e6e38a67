/**
 * The content security policy blocks style elements and style attributes, and xterm.js creates both.
 * These helpers apply the same CSS through the CSSOM, which the policy allows.
 */

/** Adds an empty constructed style sheet to the document. */
export function addSheet(): CSSStyleSheet {
  const sheet = new CSSStyleSheet();
  document.adoptedStyleSheets.push(sheet);
  return sheet;
}

/** xterm.js colours characters with `style` attributes. */
export function allowStyledSpans(): void {
  HTMLSpanElement.prototype.setAttribute = function (name, value) {
    if (name === "style") this.style.cssText = value;
    else Element.prototype.setAttribute.call(this, name, value);
  };
}

/**
 * Runs `work`, and backs each style element that it creates with a constructed sheet.
 * @returns a function that removes the sheets
 */
export function withSheets(work: () => void): () => void {
  const sheets: CSSStyleSheet[] = [];
  const create = document.createElement.bind(document);
  document.createElement = (name: string, options?: ElementCreationOptions) => {
    if (name !== "style") return create(name, options);
    const sheet = addSheet();
    sheets.push(sheet);
    return Object.defineProperty(create("template"), "textContent", {
      set: (text: string) => sheet.replaceSync(text),
    });
  };
  try {
    work();
  } finally {
    // Restores the prototype's method.
    Reflect.deleteProperty(document, "createElement");
  }
  return () => {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((sheet) => !sheets.includes(sheet));
  };
}

/**
 * A PrivateBin first passes the text to Showdown, which leaves a block of HTML alone. It looks for blocks and fences at the start of
 * each line, so the whole page is written as one line.
 */
export const escapeForHost = (text: string): string =>
  text.replace(/[&<>"\n\r\t\u2028\u2029]/g, (sign) => `&#${sign.charCodeAt(0)};`)

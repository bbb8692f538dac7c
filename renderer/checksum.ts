/** Tells whether a text has changed. It is no protection against a forgery. */
export const checksum = (text: string): number =>
  [...text].reduce((sum, character) => (Math.imul(sum, 31) + character.charCodeAt(0)) >>> 0, 0)

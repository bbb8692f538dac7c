// @ts-check

/** A Vite plugin for browser builds. The HPKE library falls back to Node's `crypto`, which browsers never need and do not have. */
export const withoutNodeCrypto = {
  name: 'without-node-crypto',
  /**
   * @param {string} code
   * @param {string} id
   */
  transform: (code, id) =>
    id.includes('/@hpke/') ? code.replaceAll('import("crypto")', 'Promise.reject(new Error("No Web Crypto."))') : undefined,
}

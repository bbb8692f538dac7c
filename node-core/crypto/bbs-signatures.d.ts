/** The part of the library's API that `bbs.ts` uses. The library ships no types. */
declare module '@digitalbazaar/bbs-signatures' {
  interface Signed {
    ciphersuite: string
    publicKey: Uint8Array
    header: Uint8Array
  }
  export function generateKeyPair(options: {
    ciphersuite: string
    seed: Uint8Array
  }): Promise<{ secretKey: Uint8Array; publicKey: Uint8Array }>
  export function sign(options: Signed & { secretKey: Uint8Array; messages: Uint8Array[] }): Promise<Uint8Array>
  export function verifySignature(options: Signed & { signature: Uint8Array; messages: Uint8Array[] }): Promise<boolean>
  export function deriveProof(
    options: Signed & {
      signature: Uint8Array
      messages: Uint8Array[]
      presentationHeader: Uint8Array
      disclosedMessageIndexes: number[]
    },
  ): Promise<Uint8Array>
  export function verifyProof(
    options: Signed & {
      proof: Uint8Array
      presentationHeader: Uint8Array
      disclosedMessages: Uint8Array[]
      disclosedMessageIndexes: number[]
    },
  ): Promise<boolean>
}

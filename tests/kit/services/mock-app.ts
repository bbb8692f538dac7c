/** An app that signs in to an MCP server with the SDK's OAuth client. */
import { Client, StreamableHTTPClientTransport, UnauthorizedError } from '@modelcontextprotocol/client'
import { expect } from 'vitest'

/** It registers itself unless `document` has a `client_id`. */
export function mockApp(document: { client_id?: string; redirect_uris: string[] }, resource: string, send: typeof fetch) {
  const kept: Record<string, never> = {}
  const keep = (key: string) => (value: unknown) => void Object.assign(kept, { [key]: value })
  const authProvider = {
    redirectUrl: document.redirect_uris[0],
    clientMetadataUrl: document.client_id,
    clientMetadata: document,
    clientInformation: () => kept.client,
    tokens: () => kept.tokens,
    codeVerifier: () => kept.verifier,
    saveClientInformation: keep('client'),
    saveTokens: keep('tokens'),
    saveCodeVerifier: keep('verifier'),
    redirectToAuthorization: keep('url'),
    invalidateCredentials: () => keep('tokens')(undefined),
  }
  const transport = () => new StreamableHTTPClientTransport(new URL(resource), { authProvider, fetch: send })
  const client = new Client({ name: 'mock', version: '1' })
  return {
    client,
    tokens: () => kept.tokens,
    /** `browse` opens the authorization URL, and returns where the browser ends up. */
    async signIn(browse: (url: URL) => Promise<URL>): Promise<URL> {
      const first = transport()
      await expect(client.connect(first)).rejects.toThrow(UnauthorizedError)
      const back = await browse(kept.url)
      await first.finishAuth(back.searchParams)
      await client.connect(transport())
      return back
    },
    tool: async (name: string, input: object) => JSON.parse((await client.callTool({ name, arguments: input })).content[0].text),
  }
}

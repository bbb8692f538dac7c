/** The routes of MCP's authorization. */

export const MCP_PATH = '/mcp'

export const oauthPaths = {
  resource: { method: 'GET', url: '/.well-known/oauth-protected-resource' },
  mcpResource: { method: 'GET', url: `/.well-known/oauth-protected-resource${MCP_PATH}` },
  server: { method: 'GET', url: '/.well-known/oauth-authorization-server' },
  register: { method: 'POST', url: '/oauth/register' },
  authorize: { method: 'GET', url: '/oauth/authorize' },
  /** The public page asks here for its number, and then for the owner's answer. */
  progress: { method: 'POST', url: '/oauth/progress' },
  token: { method: 'POST', url: '/oauth/token' },
  revoke: { method: 'POST', url: '/oauth/revoke' },
} as const

/** The owner alone decides what an app may do, so its request for scopes changes nothing. */
export const SCOPE = 'mcp'

/** What on the user's network changes or stops a connection. */
import { z } from 'zod'

export const networkCause = z
  .object({
    kind: z
      .enum([
        'vpn',
        'dns64',
        'inspected',
        'unknown-issuer',
        'proxy',
        'proxy-invalid',
        'proxy-unreachable',
        'proxy-login',
        'proxy-refused',
      ])
      .describe(
        'vpn: DNS answers from 198.18.0.0/15. inspected: only the system’s roots trust the certificate. ' +
          'These, dns64 and proxy also occur on a connection that works. The others are failures.',
      ),
    name: z.string().describe('The certificate’s issuer, or the proxy’s host and port. Otherwise empty.'),
  })
  .meta({ id: 'NetworkCause' })
export type NetworkCause = z.output<typeof networkCause>

/** Gives a remedy only if the user's network caused the failure. */
export function explainCause({ kind, name }: NetworkCause): { text: string; remedy?: string } {
  return {
    'vpn': { text: 'A VPN answers this computer’s DNS queries, and carries the connection.' },
    'dns64': { text: 'This network reaches IPv4 servers through DNS64 and NAT64.' },
    'inspected': {
      text: `The certificate is from “${name}”, which this computer trusts. An antivirus program or your company may inspect connections.`,
    },
    'unknown-issuer': {
      text: `The certificate is from “${name}”, which is not trusted. An antivirus program or your company may inspect connections.`,
      remedy: 'If you know that issuer, add its root certificate to the system’s store and restart VIVIM.',
    },
    'proxy': { text: `The connection goes through the proxy ${name}.` },
    'proxy-invalid': {
      text: 'The proxy setting cannot be used.',
      remedy:
        'Set HTTPS_PROXY to an http, https or socks5 address, like http://proxy.example.org:3128. ' +
        'In a password, write / as %2F, ? as %3F and # as %23.',
    },
    'proxy-unreachable': {
      text: `The proxy ${name} does not answer.`,
      remedy: 'Check HTTPS_PROXY or the system’s proxy settings.',
    },
    'proxy-login': {
      text: `The proxy ${name} needs a valid user name and password.`,
      remedy: 'Set HTTPS_PROXY to an address like http://USER:PASSWORD@proxy.example.org:3128.',
    },
    'proxy-refused': {
      text: `The proxy ${name} refuses the connection.`,
      remedy: 'Ask its operator to allow this server on port 443, or list the server in NO_PROXY.',
    },
  }[kind]
}

export const isFailure = (cause: NetworkCause | undefined): boolean => cause !== undefined && 'remedy' in explainCause(cause)

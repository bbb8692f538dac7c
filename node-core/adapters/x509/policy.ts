/** Certificate lifetimes and name constraints. Separate from `certificates.ts`, which most nodes never load. */

export const day = 24 * 3_600_000
export const rootLifetime = 3650 * day
export const leafLifetime = 30 * day

/** Shared address space (RFC 6598), which VPNs such as Tailscale use. Roots made up to 0.6.0 do not permit it. */
export const vpnRange = '100.64.0.0/10'

/** Name constraints, so that a stolen root key cannot impersonate a public site. */
export const permitted = {
  addresses: [
    '10.0.0.0/8',
    '172.16.0.0/12',
    '192.168.0.0/16',
    vpnRange,
    '169.254.0.0/16',
    '127.0.0.0/8',
    'fc00::/7',
    'fe80::/10',
    '::1/128',
  ],
  names: ['local', 'localhost'],
} as const

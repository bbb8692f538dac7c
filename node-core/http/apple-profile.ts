/** The root certificate as a configuration profile. iOS may save a plain certificate as a file, which it then cannot install. */
import type { TlsRoot } from '../ports/tls.ts'

export const PROFILE_TYPE = 'application/x-apple-aspen-config'

/** The ids come from the fingerprint, so that installing a node's profile again replaces it, and another node's does not. */
export function appleProfile({ bytes, fingerprint }: TlsRoot): string {
  const digits = fingerprint.replaceAll(':', '')
  const payload = (type: string, hex: string, content: string): string => `<dict>
<key>PayloadType</key><string>${type}</string>
<key>PayloadVersion</key><integer>1</integer>
<key>PayloadIdentifier</key><string>vivim.certificate.${hex}</string>
<key>PayloadUUID</key><string>${hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}</string>
<key>PayloadDisplayName</key><string>VIVIM</string>
<key>PayloadContent</key>${content}
</dict>`
  const certificate = payload('com.apple.security.root', digits.slice(32), `<data>${bytes.toBase64()}</data>`)
  return `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0">${payload('Configuration', digits.slice(0, 32), `<array>${certificate}</array>`)}</plist>
`
}

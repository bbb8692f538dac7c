import { isIP } from 'node:net'

const MAX_CANDIDATES = 24
/** What a data channel needs. Media sections and unknown attributes never reach the native parser. */
const neededLine =
  /^(v=0$|[ost]=|c=IN |m=application |a=(group|mid|setup|ice-ufrag|ice-pwd|fingerprint|sctp-port|max-message-size):)/

/** Another node's session description, without the candidates that the address policy forbids. Host names are never resolved. */
export function permittedDescription(sdp: string, mayDial: (address: string) => boolean): string {
  let candidates = 0
  function isPermitted(line: string): boolean {
    if (!/^[ -~]*$/.test(line)) return false
    const [, ip = '', port] =
      /^a=candidate:\w+ 1 udp \d+ (\S+) (\d{1,5}) typ (host|srflx|relay)( raddr \S+ rport \d+)?$/i.exec(line) ?? []
    if (!port) return neededLine.test(line)
    return isIP(ip) !== 0 && mayDial(`/ip${isIP(ip)}/${ip}/udp/${port}`) && ++candidates <= MAX_CANDIDATES
  }
  return `${sdp.split(/\r?\n/).filter(isPermitted).join('\r\n')}\r\n`
}

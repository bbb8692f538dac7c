/** The Fetch standard's bad ports above 1023. WebRTC itself ignores candidates on the lower ones. */
const BLOCKED_PORTS: ReadonlySet<number> = new Set([
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
])

/**
 * A NAT can give an ICE candidate any port. Once Chromium tries a blocked one, its socket stops working, and with it every
 * other route from that socket, including TURN.
 */
export const hasBlockedPort = (candidate: string): boolean => BLOCKED_PORTS.has(Number(candidate.split(' ')[5]))

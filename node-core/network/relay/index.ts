/** The relay protocols that other features use. See docs/operating/relay.md. */
export { claimIngress, INGRESS_PROTOCOL, ingressHeader, MAX_INGRESS_STREAMS } from './protocol.ts'

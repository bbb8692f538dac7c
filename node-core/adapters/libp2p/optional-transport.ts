/** libp2p cannot be created if a transport's constructor throws, as QUIC's does when the system refuses its sockets. */
import { type Transport, transportSymbol } from '@libp2p/interface'

function unavailable(): never {
  throw new Error('The transport is unavailable.')
}

/** If `create` fails, calls `onFailure` and substitutes a transport that accepts no address. */
export const optionalTransport =
  <Components>(create: (components: Components) => Transport, onFailure: () => void) =>
  (components: Components): Transport => {
    try {
      return create(components)
    } catch {
      onFailure()
      return {
        [transportSymbol]: true,
        [Symbol.toStringTag]: 'unavailable',
        dialFilter: () => [],
        listenFilter: () => [],
        dial: unavailable,
        createListener: unavailable,
      }
    }
  }

/**
 * AutoNAT with a forced dial-back. The library otherwise reuses the connection that the request arrived on and then closes
 * it, which disconnects every member from its relay.
 */
import { autoNAT } from '@libp2p/autonat'

const withProperty = <T extends object, Key extends keyof T>(object: T, key: Key, value: T[Key]): T =>
  new Proxy(object, { get: (target, name) => (name === key ? value : Reflect.get(target, name)) })

export const autoNatService: ReturnType<typeof autoNAT> = (components) => {
  const manager = components.connectionManager
  // A dial-back names one address. The search for more peers passes a list.
  const forcing = withProperty(manager, 'openConnection', (target, options) =>
    manager.openConnection(target, { ...options, force: !Array.isArray(target) }),
  )
  return autoNAT()(withProperty(components, 'connectionManager', forcing))
}

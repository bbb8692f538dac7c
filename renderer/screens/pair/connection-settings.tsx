import { useEffect, useState, useSyncExternalStore } from 'react'
import { auth } from '../../../node-core/contract/api/auth.ts'
import { useText } from '../../app/language/language.tsx'
import { useOffline } from '../../app/offline-context.tsx'
import type { Call } from '../../client.ts'
import { InputError } from '../../components/errors.ts'
import { Switch } from '../../components/forms/switch.tsx'
import { Fact, Facts, PageSection } from '../../components/parts.tsx'
import type { Connection } from '../../connection/connection.ts'
import { dialableHere } from '../../connection/webrtc-direct.ts'
import { offeredInstance } from '../../device/pairing.ts'

/** How this browser reaches its node. Shown only in a paired browser. */
export function ConnectionSettings() {
  const connection = useOffline()?.connection
  return connection ? <Settings connection={connection} /> : null
}

function Settings({ connection }: { connection: Connection }) {
  const text = useText()
  const { device, route } = useSyncExternalStore(connection.subscribe, () => connection.state)
  const addresses = device?.peerAddresses
  const [canDial, setCanDial] = useState(true)
  useEffect(() => {
    if (addresses?.length) void dialableHere(addresses).then(({ length }) => setCanDial(length > 0))
  }, [addresses])
  if (!device) return null
  const isHttps = location.protocol === 'https:'
  const ownRoute = device.encrypted ? (isHttps ? 'encrypted' : 'http-encrypted') : isHttps ? 'https' : 'http'
  const encrypt = async (call: Call, encrypted: boolean) => {
    if (encrypted && (await offeredInstance(connection.fetch)) !== device.instance)
      throw new InputError(text('connection.encrypt.unsupported'))
    await connection.change({ encrypted })
    // The proxy has seen this session's tokens, and its open streams are not encrypted. The device signs in again automatically.
    if (encrypted) await call(auth['auth.end'], {})
  }
  return (
    <PageSection title={text('connection.title')}>
      <Facts>
        <Fact name={text('connection.route')}>{text(`connection.route.${route === 'https' ? ownRoute : route}`)}</Fact>
        {device.addresses && device.addresses.length > 0 && (
          <Fact name={text('connection.addresses')} more={text('connection.addresses.more')}>
            <bdi dir="ltr">{device.addresses.map((address) => new URL(address).host).join(', ')}</bdi>
          </Fact>
        )}
      </Facts>
      <Switch
        label={text('connection.encrypt')}
        more={text('connection.encrypt.more')}
        checked={device.encrypted === true}
        save={encrypt}
      />
      <Switch
        label={text('connection.peer')}
        more={text(addresses?.length ? `connection.peer.${canDial ? 'more' : 'unsupported'}` : 'connection.peer.none')}
        checked={device.peerFallback !== false}
        save={(_, peerFallback) => connection.change({ peerFallback })}
      />
    </PageSection>
  )
}

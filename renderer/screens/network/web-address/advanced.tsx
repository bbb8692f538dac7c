import { useState } from 'react'
import { type NetworkStatus, network } from '../../../../node-core/contract/api/network.ts'
import { tunnel } from '../../../../node-core/contract/api/tunnel.ts'
import { peerAddress } from '../../../../node-core/contract/multiaddr.ts'
import { type TunnelChoice, traitsOf, tunnelChoice, tunnelProviders } from '../../../../node-core/contract/tunnel.ts'
import { useText } from '../../../app/language/language.tsx'
import { Checkbox, Field, Select } from '../../../components/forms/fields.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { Notice } from '../../../components/notice.tsx'
import css from '../../../components/social/social.module.css'
import { checked } from '../checked.ts'
import { choiceFor, type Purpose } from './level.tsx'

type Traits = ReturnType<typeof traitsOf>

export function Caveats({ traits }: { traits: Traits }) {
  const text = useText()
  return (
    <>
      <Notice kind={traits.readers === 'nobody' ? 'note' : 'warning'}>
        <p>{text(`tunnel.readers.${traits.readers}`)}</p>
        {traits.temporary && <p>{text('tunnel.temporary')}</p>}
      </Notice>
      {!traits.tested && <p className={css.soft}>{text('tunnel.untested')}</p>}
    </>
  )
}

/** A reverse proxy needs a node that listens on the network, so only a home server's dialog and the command offer it. */
const tunnels = tunnelProviders.filter((one) => one !== 'proxy')

export const isOverlay = (provider: TunnelChoice['provider'] | undefined): boolean => provider === 'tor' || provider === 'i2p'

/** Turns on any provider, with all of its options. */
export function AdvancedSetup({ last, peer, purpose }: { last: TunnelChoice | null; peer: NetworkStatus; purpose: Purpose }) {
  const forApps = purpose === 'apps'
  const text = useText()
  const offered = peer.torOnly ? (['tor'] as const) : tunnels.filter((one) => !forApps || !isOverlay(one))
  const [draft, setDraft] = useState<TunnelChoice>(last ?? { provider: 'relay' })
  const choice = offered.some((one) => one === draft.provider) ? draft : { provider: offered[0] ?? 'relay' }
  const { provider, target, url, tls, remotePort } = choice
  const change = (changes: Partial<TunnelChoice>): void => setDraft({ ...choice, ...changes })
  const traits = traitsOf(choice)
  const needsRelay = provider === 'relay' && peer.relays.length === 0
  const needsMode = provider === 'relay' && (peer.mode === 'off' || peer.mode === 'lan')
  const needsUrl = provider === 'ssh' || target !== undefined
  return (
    <Form
      keep
      submit={text('tunnel.on')}
      action={async (call, field) => {
        const relays = needsRelay ? [checked(peerAddress, field('relay'))] : undefined
        if (target) checked(tunnelChoice.shape.target, target)
        if (needsUrl && url) checked(tunnelChoice.shape.url, url)
        if (needsRelay || needsMode) await call(network['network.configure'], { mode: 'internet', relays })
        await call(tunnel['tunnel.up'], choiceFor(purpose, { ...choice, url: needsUrl ? url : undefined }))
      }}
    >
      <Select
        label={text('tunnel.provider')}
        value={provider}
        onChange={(event) => setDraft({ provider: offered[event.target.selectedIndex] ?? provider })}
        options={offered.map((one) => [one, text(`tunnel.provider.${one}`)])}
      />
      {needsRelay && <Field label={text('tunnel.relay')} name="relay" dir="ltr" placeholder="/dns/…/p2p/…" required />}
      {needsMode && <p className={css.soft}>{text('tunnel.relay.mode')}</p>}
      {(provider === 'ssh' || provider === 'cloudflared') && (
        <Field
          label={text(`tunnel.target.${forApps && provider === 'cloudflared' ? 'named' : provider}`)}
          dir="ltr"
          value={target ?? ''}
          required={provider === 'ssh' || forApps}
          onChange={(event) => change({ target: event.target.value.trim() || undefined })}
        />
      )}
      {needsUrl && (
        <Field
          label={text('tunnel.url')}
          type="url"
          dir="ltr"
          placeholder="https://vivim.example.org"
          value={url ?? ''}
          required
          onChange={(event) => change({ url: event.target.value })}
        />
      )}
      {provider === 'ssh' && (
        <>
          <Field
            label={text('tunnel.port')}
            type="number"
            min={1}
            max={65_535}
            placeholder={tls === 'node' ? '443' : '8080'}
            value={remotePort ?? ''}
            onChange={(event) => change({ remotePort: event.target.valueAsNumber || undefined })}
          />
          <Checkbox
            label={text('tunnel.tls')}
            checked={tls === 'node'}
            onChange={(event) => change({ tls: event.target.checked ? 'node' : 'server' })}
          />
        </>
      )}
      <Caveats traits={traits} />
      {traits.certified && <p className={css.soft}>{text('tunnel.terms')}</p>}
    </Form>
  )
}

export function TorOnly({ status: { torOnly, torOnlyAtNextStart } }: { status: NetworkStatus }) {
  const text = useText()
  return (
    <Form
      keep
      submit={text('social.save')}
      action={(call, _field, data) => call(network['network.configure'], { torOnly: data.has('torOnly') })}
    >
      <Checkbox label={text('tunnel.tor-only')} name="torOnly" defaultChecked={torOnlyAtNextStart} />
      <p className={css.soft}>{text('tunnel.tor-only.more')}</p>
      {torOnly !== torOnlyAtNextStart && (
        <Notice kind="warning">
          <p>{text('tunnel.tor-only.restart')}</p>
        </Notice>
      )}
    </Form>
  )
}

import { CircleAlert, CloudOff } from 'lucide-react'
import { Link } from 'wouter'
import { network } from '../../../node-core/contract/api/network.ts'
import type { CacheStats } from '../../offline/offline.ts'
import { sampleName, useImports } from '../../queries/library/imports.ts'
import { useRead } from '../../queries/social.ts'
import { useStatus } from '../../queries/status.ts'
import { useText } from '../language/language.tsx'
import { useReachable } from '../live-context.tsx'
import { useOfflineState } from '../offline-context.tsx'
import css from './status-button.module.css'

/** One-line node status that links to the details. */
export function StatusButton() {
  const text = useText()
  const reachable = useReachable()
  const { data: status } = useStatus()
  const { data: peer } = useRead(network['network.status'], {})
  // Relays come and go without a refresh event. This read updates the one above.
  useRead(network['network.status'], {}, { watch: true, enabled: peer?.mode === 'internet' })
  const { runs } = useImports()
  const { figures } = useOfflineState()
  if (figures && (figures.away || figures.waiting + figures.refused.length > 0)) return <OfflineStatus figures={figures} />
  // The recovery phrase reminder waits until the library has something to lose. The sample can be imported again.
  const sample = runs?.find(({ name, state }) => name === sampleName && (state === 'done' || state === 'importing'))
  const hasOwn = runs && sample?.state !== 'importing' && (status?.account.conversations ?? 0) > (sample?.conversations ?? 0)
  const warned = status?.warnings.some(({ code }) => code !== 'phrase-unconfirmed')
  const state = !reachable
    ? 'offline'
    : status && (warned || status.integrity.state === 'damaged')
      ? 'trouble'
      : status && status.imports.running + status.imports.waiting > 0
        ? 'importing'
        : hasOwn && status?.warnings.length
          ? 'phrase'
          : status?.reach === 'network' || peer?.reach === 'internet'
            ? 'network'
            : peer?.reach === 'lan'
              ? 'lan'
              : 'local'
  const look = state === 'phrase' ? 'trouble' : state
  return (
    <Link href={state === 'importing' ? '/import' : '/settings/status'} className={css.status} data-state={look}>
      <StatusIcon state={look} />
      <span className={css.words} role="status">
        {text(`app.status.${state}`)}
      </span>
    </Link>
  )
}

/** Offline status, with the number of pending or rejected changes. */
function OfflineStatus({ figures: { away, waiting, refused } }: { figures: CacheStats }) {
  const text = useText()
  return (
    <Link href="/settings/offline" className={css.status} data-state={away ? 'offline' : 'trouble'}>
      {away ? <span className={css.dot} aria-hidden /> : <StatusIcon state="trouble" />}
      {away && (
        <span className={css.short} aria-hidden>
          {text('app.status.held.short')}
          {waiting > 0 && ` · ${waiting}`}
        </span>
      )}
      <span className={css.words} role="status">
        {away
          ? text('app.status.held', { count: waiting })
          : waiting > 0
            ? text('app.status.waiting', { count: waiting })
            : text('app.status.refused', { count: refused.length })}
      </span>
    </Link>
  )
}

/** A status dot, plus an icon for narrow layouts so that problems are not shown by colour alone. */
function StatusIcon({ state }: { state: string }) {
  const Icon = state === 'trouble' ? CircleAlert : state === 'offline' ? CloudOff : undefined
  return (
    <>
      <span className={css.dot} aria-hidden />
      {Icon && <Icon className={css.sign} size={20} strokeWidth={1.75} aria-hidden />}
    </>
  )
}

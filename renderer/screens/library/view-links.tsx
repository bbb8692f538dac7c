/** The sidebar's links to projects and circles. They load after the list below them, which must not move when they do. */
import { type ReactNode, useEffect } from 'react'
import { Link, useLocation } from 'wouter'
import { usePreference } from '../../app/preferences-context.tsx'

type Rows = 'projectRows' | 'circleRows'

/** Keeps room for as many rows as there were last time. */
export function Room({ of }: { of: Rows }) {
  const [preferences] = usePreference()
  return <div style={{ blockSize: `calc(${preferences[of] ?? 0} * var(--sidebar-row))` }} />
}

export function useKeptRows(of: Rows, rows: number | undefined): void {
  const [preferences, prefer] = usePreference()
  const kept = preferences[of] ?? 0
  useEffect(() => {
    if (rows !== undefined && rows !== kept) prefer({ [of]: rows })
  }, [of, rows, kept, prefer])
}

export function ViewLink({ to, name, before, after }: { to: string; name: string; before?: ReactNode; after?: ReactNode }) {
  const [path] = useLocation()
  return (
    <Link href={to} title={name} aria-current={path === to ? 'page' : undefined}>
      {before}
      <bdi>{name}</bdi>
      {after}
    </Link>
  )
}

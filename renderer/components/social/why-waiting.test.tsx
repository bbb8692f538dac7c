import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { IntlProvider } from 'react-intl'
import { expect, it } from 'vitest'
import { Router } from 'wouter'
import { type ConnectionTrouble, connection } from '../../../node-core/contract/api/connection.ts'
import type { FriendConnection } from '../../../node-core/contract/api/social/invites.ts'
import type { Share } from '../../../node-core/contract/api/social/shares.ts'
import { ClientProvider } from '../../app/client-context.tsx'
import { ClockProvider } from '../../app/clock.tsx'
import { LiveProvider } from '../../app/live-context.tsx'
import english from '../../messages/en/index.ts'
import { keyOf } from '../../queries/api.ts'
import { ConnectionProgress } from '../../screens/network/connections.tsx'
import { ShareState } from './sharing/share-state.tsx'
import { WhyWaiting } from './why-waiting.tsx'

const NOW = 1_000_000
const person = { name: 'Bo' }

/** Static rendering reads only cached queries, so it needs no working client or live stream. */
function shown(content: ReactNode, trouble: ConnectionTrouble | null = null): string {
  const queries = new QueryClient()
  queries.setQueryData([...keyOf(connection['connection.get']), {}], { trouble, reach: 'internet', sending: 'confirmed' })
  return renderToStaticMarkup(
    <IntlProvider locale="en" messages={english}>
      <QueryClientProvider client={queries}>
        <ClientProvider value={{} as never}>
          <LiveProvider value={{} as never}>
            <ClockProvider value={() => NOW}>
              <Router ssrPath="/">{content}</Router>
            </ClockProvider>
          </LiveProvider>
        </ClientProvider>
      </QueryClientProvider>
    </IntlProvider>,
  )
}

it('says that the connection works only after a first attempt has had time to fail', () => {
  expect(shown(<WhyWaiting inMailbox={false} since={NOW - 5000} />)).toContain('trying to send')
  expect(shown(<WhyWaiting inMailbox={false} since={NOW - 60_000} />)).toContain('Your connection works')
  expect(shown(<WhyWaiting inMailbox={false} since={NOW - 5000} />, 'no-internet')).toContain('Your connection may be down')
})

it.each([
  [null, 'Waiting for Bo'],
  ['address-down', 'Waiting for Bo'],
  ['no-internet', 'for a connection'],
  ['relay-down', 'for a connection'],
] as const)('with the trouble %s, a waiting share and invite say “%s”', (trouble, words) => {
  const delivery = { state: 'waiting', total: 1, delivered: 0, outstanding: [{ person }] }
  const share = { state: 'active', policy: {}, delivery } as Share
  expect(shown(<ShareState share={share} />, trouble)).toContain(words)
  expect(shown(<ConnectionProgress connection={{ person, state: 'waiting' } as FriendConnection} />, trouble)).toContain(words)
})

it('says that a share waits for the member list, and not for a member', () => {
  const delivery = { state: 'waiting', total: 1, delivered: 0, outstanding: [{ person }] }
  const share = { state: 'active', policy: {}, delivery, awaitsMembers: true } as Share
  expect(shown(<ShareState share={share} />)).toContain('Waiting for the member list')
})

it('names the inviter while the request waits in their mailbox', () => {
  const invite = { person, state: 'waiting', mailed: true } as FriendConnection
  expect(shown(<ConnectionProgress connection={invite} />)).toContain('after Bo has opened VIVIM')
})

it('does not call a link ready when its address has changed since it was sent', () => {
  const share = { state: 'active', policy: { link: true }, reachable: true, linkLostAt: NOW } as Share
  expect(shown(<ShareState share={share} />)).toContain('The link has changed')
})

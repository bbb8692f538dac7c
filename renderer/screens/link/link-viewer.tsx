// biome-ignore lint/style/noRestrictedImports: runs without a session.
import { QueryClientProvider, useQuery } from '@tanstack/react-query'
import type { ComponentProps } from 'react'
import { useEffect, useState } from 'react'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import { siteInviteLink } from '../../../node-core/contract/site.ts'
import { findLink, type LinkAddress } from '../../../node-core/contract/social/links/address.ts'
import { readBounded } from '../../../node-core/contract/social/links/cipher.ts'
import { openLink, type ReaderDeps } from '../../../node-core/contract/social/links/reader.ts'
import { KitContext } from '../../../node-core/view/kit.ts'
import { Frame } from '../../../node-core/view/page.ts'
import { LanguageProvider, useText } from '../../app/language/language.tsx'
import type { Fetch } from '../../client.ts'
import { appKit } from '../../components/content/kit.ts'
import { Pending } from '../../components/social/controls.tsx'
import { AppQueryClient } from '../../queries/query-client.ts'
import { isUnavailable, LinkPage } from './link-page.tsx'

interface Props extends Omit<ReaderDeps, 'send' | 'wait'> {
  fetch: Fetch
  /** The site's address, if this is its viewer. It shows uploads on link hosts, and a node's viewer shows that node's links. */
  site?: string
}

/** A static site cannot send the headers that confine a page's scripts, so it shows a page's source. */
const siteKit = { ...appKit, Page: undefined }

/** Shows a link share without a session. The key stays in the URL fragment, and the browser decrypts. */
export function LinkViewer({ language, ...props }: Props & Pick<ComponentProps<typeof LanguageProvider>, 'language'>) {
  const always = { networkMode: 'always' } as const
  const [queries] = useState(() => new AppQueryClient({ defaultOptions: { queries: always, mutations: always } }))
  return (
    <LanguageProvider language={language}>
      <QueryClientProvider client={queries}>
        <KitContext value={props.site ? siteKit : appKit}>
          <Shared {...props} />
        </KitContext>
      </QueryClientProvider>
    </LanguageProvider>
  )
}

const sendWith =
  (fetch: Fetch, { kind }: LinkAddress): ReaderDeps['send'] =>
  async (url, { headers, body, limit }) => {
    try {
      const response = await fetch(url, {
        headers,
        cache: 'no-store',
        credentials: 'omit',
        ...(body && { method: 'POST', body }),
      })
      return { status: response.status, body: response.body ? await readBounded(response.body, limit) : new Uint8Array() }
    } catch (cause) {
      throw isVivimError(cause) ? cause : new VivimError(kind === 'own' ? 'peer-unreachable' : 'link-host-unreachable')
    }
  }

const wait: ReaderDeps['wait'] = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds))

function Shared({ fetch, site, random, now }: Props) {
  const text = useText()
  const { data, error } = useQuery({
    queryKey: ['link'],
    meta: { shows: [] },
    // Each download can use up a view, so it is never repeated automatically.
    staleTime: Number.POSITIVE_INFINITY,
    retry: false,
    async queryFn() {
      const address = findLink(site ? location.hash : location.origin + location.pathname + location.hash.split(/[^#\w-]/)[0])
      if (address?.kind !== (site ? 'hosted' : 'own')) throw new VivimError('package-invalid')
      return await openLink({ send: sendWith(fetch, address), random, now, wait }, address)
    },
  })
  const title = (!data?.content.warning && data?.content.title) || text('content.page.shared')
  useEffect(() => {
    document.title = `${title} · VIVIM`
  }, [title])
  const { author, invite } = data ?? {}
  const invitation = site &&
    author &&
    invite && { name: author.name || author.handle, link: siteInviteLink(site, invite, author) }
  return (
    <Frame site={site} invite={invitation || undefined}>
      {data ? (
        <LinkPage link={data} />
      ) : isUnavailable(error) ? (
        <>
          <h1>{text('links.unavailable')}</h1>
          <p>{text('links.unavailable.next')}</p>
        </>
      ) : (
        <Pending error={error} />
      )}
    </Frame>
  )
}

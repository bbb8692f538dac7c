import { QueryClient, QueryClientProvider, useQuery } from '@tanstack/react-query'
import type { ComponentProps } from 'react'
import { useState } from 'react'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import { symmetricKey } from '../../../node-core/contract/post.ts'
import { openLinkPackage } from '../../../node-core/contract/share-package.ts'
import { LanguageProvider, useText } from '../../app/language.tsx'
import type { Fetch } from '../../client.ts'
import { Page, PageHead } from '../../components/page.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { PostBody } from '../../components/social/post-body.tsx'
import css from '../../components/social/social.module.css'

/** Shows a link share without a session. The key stays in the URL fragment, and the browser decrypts. */
export function LinkViewer({
  id,
  fetch,
  language,
}: {
  id: string
  fetch: Fetch
  language: ComponentProps<typeof LanguageProvider>['language']
}) {
  const [queries] = useState(() => new QueryClient({ defaultOptions: { queries: { networkMode: 'always' } } }))
  return (
    <LanguageProvider language={language}>
      <QueryClientProvider client={queries}>
        <main className={css.viewer}>
          <Shared id={id} fetch={fetch} />
        </main>
      </QueryClientProvider>
    </LanguageProvider>
  )
}

function Shared({ id, fetch }: { id: string; fetch: Fetch }) {
  const text = useText()
  const { data, error } = useQuery({
    queryKey: [id],
    // Each download can use up a view, so it is never repeated automatically.
    staleTime: Number.POSITIVE_INFINITY,
    retry: false,
    async queryFn() {
      const key = symmetricKey.safeParse(location.hash.slice(1))
      if (!key.success) throw new VivimError('package-invalid')
      const response = await fetch(`/s/${id}/package`, { cache: 'no-store' })
      if (!response.ok)
        throw new VivimError(response.status === 404 || response.status === 403 ? 'not-found' : 'peer-unreachable')
      return openLinkPackage(id, key.data, new Uint8Array(await response.arrayBuffer()))
    },
  })
  return (
    <Page>
      <PageHead title={data?.author ? text('social.notice.share', { name: data.author.name }) : 'VIVIM'} />
      {data ? (
        <article className={css.card}>
          <PostBody content={data.content} loadFile={async (index) => new Blob([new Uint8Array(data.files[index] ?? [])])} />
        </article>
      ) : isVivimError(error, 'not-found') ? (
        <p>{text('social.link.gone')}</p>
      ) : (
        <Pending error={error} />
      )}
    </Page>
  )
}

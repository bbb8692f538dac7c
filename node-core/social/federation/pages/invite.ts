/** The page behind an HTTPS invite link. The invite itself is in the fragment, which browsers never send. */
import type { FastifyPluginAsync } from 'fastify'
import { VivimError } from '../../../contract/errors.ts'
import { markup } from '../markup/html.ts'
import { noticePage, pagePolicy } from './pages.ts'

/** `nameOf` gives the display name for a handle whose profile is public, and otherwise the handle. */
export const invitePageRoute =
  (
    publicUrl: () => string | undefined,
    nameOf: (handle: string) => Promise<string | undefined>,
    site: string | undefined,
  ): FastifyPluginAsync =>
  async (app) => {
    app.get<{ Params: { handle: string } }>('/invite/:handle', async ({ params: { handle } }, reply) => {
      const origin = publicUrl()
      const name = origin && (await nameOf(handle))
      if (!name) throw new VivimError('not-found')
      const description = 'VIVIM is a private app for keeping your AI conversations and sharing them with friends.'
      const getting = site
        ? markup`<a href="${site}/" rel="noreferrer">Download VIVIM</a> and open it.`
        : markup`Get its source code from <bdi>${name}</bdi>, install Node.js 26 or newer, and run <code>npm start</code> in that folder.`
      const body = markup`<h1><bdi>${name}</bdi> invites you to VIVIM</h1><p>${description}</p>
<p>It runs on your own computer, and needs no account with a company.</p>
<ol><li><b>Get the app.</b> ${getting} It does not install on a phone, so open this page on your computer.</li>
<li>Copy the whole address of this page, including the part after the # sign.</li>
<li>In VIVIM, choose <b>I have an invite</b> or <b>Add a friend</b>, and paste it.</li></ol>
<p class="v-soft">Opening this page does not use up the invite.</p>`
      const url = `${origin}/invite/${encodeURIComponent(handle)}`
      return reply
        .headers({ 'content-security-policy': pagePolicy, 'x-robots-tag': 'noindex' })
        .type('text/html; charset=utf-8')
        .send(noticePage({ title: `${name} invites you`, description, url, type: 'website' }, body))
    })
  }

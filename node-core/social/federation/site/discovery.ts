/** WebFinger, host-meta, NodeInfo and the node's DID document. */
import { webDocument } from '../../../contract/did-document.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, found, homeAccounts, ownersOf } from '../local.ts'
import { markup } from '../markup/html.ts'
import { ACTIVITY_JSON } from '../vocabulary.ts'
import { authorAt, authorOf } from './lookup.ts'
import { cacheable, json } from './responses.ts'
import type { Site } from './routes.ts'

const nodeInfoVersions = ['2.0', '2.1']
const nodeInfoSchema = (version: string): string => `http://nodeinfo.diaspora.software/ns/schema/${version}`

export function discoveryEndpoints(
  deps: BridgeDeps,
): Pick<Site, 'webfinger' | 'hostMeta' | 'nodeInfoLinks' | 'nodeInfo' | 'did'> {
  async function subjectOf(resource: string): Promise<Author> {
    const pages = `${deps.origin()}/@`
    if (resource.startsWith(pages)) return authorOf(deps, { handle: resource.slice(pages.length) })
    const [, handle, host] = /^(?:acct:)?@?([\w.-]+)@([^@/]+)$/.exec(resource.toLowerCase()) ?? []
    if (!handle || !host) return authorOf(deps, { did: (await ownersOf(deps, [resource]))[0] ?? resource })
    const author = await authorOf(deps, { handle })
    // Mastodon leaves out the port.
    return host === new URL(pages).hostname ? author : found(await authorAt(deps, author, host))
  }

  return {
    async webfinger({ query }) {
      const resource = query.get('resource')
      if (!resource) throw new VivimError('bad-request', '`resource` is required.')
      const { account, view } = await subjectOf(resource)
      const links = [
        { rel: 'self', type: ACTIVITY_JSON, href: view.actor },
        { rel: 'http://webfinger.net/rel/profile-page', type: 'text/html', href: view.url },
      ]
      return json({ subject: `acct:${view.address}`, aliases: [view.actor, view.url, account], links }, 'application/jrd+json')
    },
    async hostMeta() {
      const link = markup`<Link rel="lrdd" template="${deps.origin()}/.well-known/webfinger?resource={uri}"/>`
      return cacheable('application/xrd+xml', markup`<XRD xmlns="http://docs.oasis-open.org/ns/xri/xrd-1.0">${link}</XRD>`.text)
    },
    async nodeInfoLinks() {
      const links = nodeInfoVersions.map((version) => ({
        rel: nodeInfoSchema(version),
        href: `${deps.origin()}/nodeinfo/${version}`,
      }))
      return json({ links }, 'application/json')
    },
    async nodeInfo({ params }) {
      const version = found(nodeInfoVersions.find((known) => known === params.version))
      const document = {
        version,
        software: { name: 'vivim', version: deps.context.config.version },
        protocols: ['activitypub'],
        services: { inbound: [], outbound: ['atom1.0'] },
        openRegistrations: false,
        usage: { users: { total: (await homeAccounts(deps)).length } },
        metadata: { nodeName: new URL(deps.origin()).host },
      }
      return json(document, `application/json; profile="${nodeInfoSchema(version)}#"`)
    },
    did: async ({ host }) =>
      json(webDocument(host, deps.context.instance.did, { url: deps.delivery.profileUrl() }), 'application/json'),
  }
}

/** Circles as ActivityStreams collections. The circles feature decides who may see or change one. */
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { isDid } from '../../../network/delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { requiredId } from '../inbound/received.ts'
import { homeAccounts } from '../local.ts'
import { withContext } from '../outbound/objects.ts'
import { textToHtml } from '../pages/content.ts'
import { parseKey } from '../remote/actors.ts'
import { badSignature, readSignature } from '../remote/signatures.ts'
import { actorUrl } from '../urls.ts'
import { ACTIVITY_JSON, hasType, parseDocument, textOf } from '../vocabulary.ts'
import { validId } from './lookup.ts'
import { redirect } from './responses.ts'
import type { Site, SiteRequest } from './routes.ts'

export function circleEndpoints(deps: BridgeDeps): Pick<Site, 'circle' | 'addMember'> {
  /**
   * A member signs with the device key on their contact card, and gives their DID as `keyId`. Returns the local accounts
   * that can verify this. To all others the caller is anonymous, so the answer does not reveal whom an account knows.
   */
  async function identify(request: SiteRequest, accounts: readonly Did[]): Promise<Map<Did, Did>> {
    const { keyId, madeBy } = await readSignature({ ...request, url: deps.origin() + request.url }, deps.context.clock.now())
    const known = new Map<Did, Did>()
    if (!isDid(keyId)) return known
    for (const account of accounts) {
      const card = await deps.delivery.contact(account, keyId)
      const key = card && parseKey({ publicKeyMultibase: card.device.slice('did:key:'.length) })
      if (key && madeBy(key) && !(await deps.people.isBlocked(account, keyId))) known.set(account, keyId)
    }
    return known
  }

  return {
    async circle(request) {
      const id = validId(request.params.id)
      if (request.headers.authorization) return redirect(`/api/v1/circles/${id}`, 307)
      const origin = deps.origin()
      const accounts = await homeAccounts(deps)
      const viewers = request.headers['signature'] ? await identify(request, accounts) : undefined
      for (const account of accounts) {
        const circle = await deps.circles.view(account, id, viewers?.get(account))
        if (!circle) continue
        const document = withContext({
          id: `${origin}/circle/${id}`,
          type: 'Collection',
          attributedTo: actorUrl(origin, account),
          name: circle.name,
          summary: textToHtml(circle.description).text,
          ...(circle.members && { totalItems: circle.members.length, items: circle.members }),
        })
        return { headers: { 'content-type': ACTIVITY_JSON }, body: JSON.stringify(document) }
      }
      throw new VivimError('not-found')
    },
    async addMember(request) {
      const id = validId(request.params.id)
      if (request.headers.authorization) return redirect(`/api/v1/circles/${id}/invite`, 307)
      const callers = await identify(request, await homeAccounts(deps))
      if (callers.size === 0) throw badSignature('Sign the request with the device key of a member.')
      const activity = parseDocument(request.body ?? new Uint8Array())
      const who = textOf(activity, 'object', 8192)
      if (!hasType(activity, 'Add') || !who)
        throw new VivimError('bad-request', 'Send an Add whose `object` names the person to invite.')
      for (const [account, caller] of callers) {
        if (!(await deps.circles.view(account, id, caller))) continue
        // A replay must not invite someone again who has been removed since.
        const name = `${caller} ${requiredId(activity, 'id')}`
        if (await deps.store.recall(account, 'in', name)) throw new VivimError('already-there')
        await deps.circles.inviteAs(account, id, caller, who)
        await deps.store.remember(account, 'in', name, { id: requiredId(activity, 'id'), type: 'Add', actor: caller, object: id })
        return { status: 202, headers: {} }
      }
      throw new VivimError('not-found')
    },
  }
}

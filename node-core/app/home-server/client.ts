/** Calls `servers.manage` on a home server, as this node's device. It trusts only the authority in the server's signed report. */
import { decode, encode } from '@ipld/dag-cbor'
import { parsePeerResponse } from '../../account/sync/peer.ts'
import { peerTokens } from '../../account/sync/peer-session.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import { servers } from '../../contract/api/servers.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { addressOf, type Input } from '../../contract/method.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Peers, PeerTransport } from '../../ports/peer-transport.ts'
import type { ReportedServer } from './reports.ts'

export const ANSWER_MS = 15_000
const method = servers['servers.manage']
export type Request = Input<typeof method>

export const unreachable = (): VivimError =>
  new VivimError('peer-unreachable', 'The home server does not answer. Check that it runs, and that you are on its network.')

export const nodeAddressOf = ({ address, instance, authority }: ReportedServer) => ({
  url: `https://${address}`,
  instance,
  authority: authority === undefined ? undefined : new Uint8Array(Buffer.from(authority, 'base64')),
})

export function createServerClient(
  peers: Pick<Peers, 'at'>,
  clock: Clock,
  stopping: AbortSignal,
): (account: OpenAccount, server: ReportedServer, request: Request) => Promise<unknown> {
  /** An open dialog asks every second, so the last session is kept. */
  let session: { key: string; transport: PeerTransport } | undefined
  return async (account, server, request) => {
    const key = [account.device, server.instance, server.address, server.authority].join()
    if (session?.key !== key) {
      const { url, authority, instance } = nodeAddressOf(server)
      const peer = peers.at(url, authority, instance)
      session = {
        key,
        transport: peer.transport(peerTokens(peer, { ...account, account: account.did, instance }, clock, stopping)),
      }
    }
    try {
      const signal = AbortSignal.any([stopping, AbortSignal.timeout(ANSWER_MS)])
      const answer = await session.transport.ask(addressOf(method).path, encode(request), signal)
      return JSON.parse(parsePeerResponse(method.output, answer, decode).result)
    } catch (error) {
      throw isVivimError(error, 'unavailable', 'cancelled') ? unreachable() : error
    }
  }
}

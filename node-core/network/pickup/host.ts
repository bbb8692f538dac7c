/**
 * The host's side of pickup: a transport that sends envelopes as the answers to a node's polls.
 * In a cluster, every poll goes to the process that holds the first account, and the other processes hand it their envelopes.
 */
import { addAbortListener } from 'node:events'
import { LRUCache } from 'lru-cache'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { remoteError, type TransportHost } from '../delivery/index.ts'
import { createConnections } from './connections.ts'
import { createWaiting } from './waiting.ts'
import { HEARTBEAT_MS, isWebAddress, MAX_BODY_BYTES, PICKUP_PATH, verifyPoll } from './wire.ts'

const headers = {
  'content-type': 'application/json',
  'cache-control': 'no-store, no-transform',
  'x-content-type-options': 'nosniff',
  'x-accel-buffering': 'no',
}
const POLLS_REMEMBERED = 50_000

export function createPickupHost(
  context: ContextWith<'after' | 'clock' | 'config' | 'host' | 'instance' | 'random' | 'scheduler' | 'storage'>,
  delivery: Pick<TransportHost, 'addTransport' | 'connected' | 'publicUrl'>,
): FeatureHooks {
  const { host, after, clock, config } = context
  const tasks = context.scheduler.scope('sending to a node that has connected')
  const seen = new LRUCache<string, true>(entryLimit(POLLS_REMEMBERED))
  const waiting = createWaiting(context, delivery)
  const connections = createConnections(context, (node) =>
    tasks.run(node, async () => {
      for (const account of await waiting.accountsFor(node))
        tasks.run(`${node} ${account}`, () => waiting.resume(account, node).catch(ignoreErrors('not-found', 'keys-missing')))
    }),
  )
  const handOver = host.task('pickup.send', (_, [node, envelope]: [Did, string]) => connections.send(node, envelope))

  delivery.addTransport({
    name: 'pickup',
    reaches: ({ urls }) => isWebAddress(delivery.publicUrl()) && !urls.some(isWebAddress),
    async send(to, envelope, signal, { account }) {
      const aborted = Promise.withResolvers<undefined>()
      using _listener = addAbortListener(signal, () => aborted.resolve(undefined))
      const sending = handOver(host.first, [to.instance, Buffer.from(envelope).toString()])
      const result = await Promise.race([sending.catch(ignoreErrors()), aborted.promise])
      if (!result) {
        await waiting.note(account, to)
        throw new VivimError('peer-unreachable', 'Their node has no web address, and is not connected to this one.')
      }
      if (result.error) throw remoteError(result.error)
      return result.reply === undefined ? undefined : Buffer.from(result.reply, 'base64')
    },
  })

  return {
    async routes(app) {
      app.post(PICKUP_PATH, { bodyLimit: MAX_BODY_BYTES }, (request, reply) => {
        const poll = verifyPoll(request.body, [delivery.publicUrl(), config.publicUrl], clock.now())
        if (seen.has(poll.instance + poll.nonce)) throw new VivimError('envelope-replayed')
        seen.set(poll.instance + poll.nonce, true)
        if (reply.raw.destroyed) throw new VivimError('cancelled')

        const body = reply.hijack().raw.writeHead(200, headers)
        const beat = (): void => {
          body.write('\n')
          cancelBeat = after(HEARTBEAT_MS, beat)
        }
        let cancelBeat = after(HEARTBEAT_MS, beat)
        const closed = connections.poll(poll, (items) => {
          cancelBeat()
          body.end(JSON.stringify({ items }))
        })
        body.once('close', closed)
      })
    },
    disconnectAccount({ did }) {
      if (did === host.first) connections.dropAll()
    },
    stop() {
      connections.dropAll()
      return tasks.stop()
    },
  }
}

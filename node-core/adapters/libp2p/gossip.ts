/** GossipSub with limits on what one peer can make this node hold. */
import { type GossipSub, gossipsub, TopicValidatorResult } from '@libp2p/gossipsub'
import type { Gossip } from '../../ports/p2p.ts'

export const gossipService = (): ReturnType<typeof gossipsub> =>
  gossipsub({
    allowPublishToZeroTopicPeers: true,
    maxInboundDataLength: 256 << 10,
    maxOutboundBufferSize: 4 << 20,
    maxTopicBytesPerPeer: 512 << 10,
    // The default score silences peers that share a NAT or a relay.
    scoreParams: { IPColocationFactorWeight: 0 },
  })

export function createGossip(pubsub: GossipSub): Gossip {
  const joinListeners = new Map<string, () => void>()
  pubsub.addEventListener('subscription-change', ({ detail }) => {
    for (const { topic, subscribe } of detail.subscriptions) if (subscribe) joinListeners.get(topic)?.()
  })
  return {
    subscribe(topic, accept, onJoin) {
      joinListeners.set(topic, onJoin)
      pubsub.topicValidators.set(topic, (_peer, { data }) =>
        accept(data) ? TopicValidatorResult.Accept : TopicValidatorResult.Reject,
      )
      pubsub.subscribe(topic)
      return () => {
        joinListeners.delete(topic)
        pubsub.topicValidators.delete(topic)
        pubsub.unsubscribe(topic)
      }
    },
    publish: async (topic, data) => void (await pubsub.publish(topic, data)),
    subscribers: (topic) => pubsub.getSubscribers(topic).map(String),
  }
}

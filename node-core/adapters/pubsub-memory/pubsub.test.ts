import { pubSubSuite } from '../../../tests/acceptance/pubsub.ts'
import { memoryPubSub } from './pubsub.ts'

pubSubSuite('in memory', async () => memoryPubSub(() => {}))

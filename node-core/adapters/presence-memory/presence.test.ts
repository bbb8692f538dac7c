import { presenceSuite } from '../../../tests/acceptance/presence.ts'
import { systemClock } from '../clock.ts'
import { memoryPresence } from './presence.ts'

presenceSuite('in memory', async () => memoryPresence(systemClock))

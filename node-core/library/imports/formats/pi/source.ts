import type { SourceDescriptor } from '../format.ts'
import { pi } from './pi.ts'
import { piWork } from './work.ts'

export const piSource: SourceDescriptor = {
  number: 24,
  source: 'pi',
  name: 'pi',
  steps: { messages: ['watch'] },
  folders: [{ program: 'pi', name: 'pi', paths: ['{PI_CODING_AGENT_DIR|~/.pi/agent}/sessions'] }],
  files: { hidden: ['.pi'] },
  work: piWork,
  formats: [pi],
}

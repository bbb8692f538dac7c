import type { SourceDescriptor } from '../format.ts'
import { piWork } from '../pi/work.ts'
import { openclaw, openclawDatabase } from './openclaw.ts'

export const openclawSource: SourceDescriptor = {
  number: 30,
  source: 'openclaw',
  name: 'OpenClaw',
  steps: { messages: ['watch'] },
  folders: [{ program: 'openclaw', name: 'OpenClaw', paths: ['{OPENCLAW_STATE_DIR|~/.openclaw}/agents', '~/.clawdbot/agents'] }],
  files: {
    companions: String.raw`sessions\.json|[^/]*\.trajectory\.jsonl`,
    hidden: ['.openclaw'],
    database: {
      name: String.raw`openclaw-agent\.sqlite`,
      sessionIds: { 'transcript_events': 'SELECT DISTINCT session_id FROM transcript_events' },
    },
  },
  work: piWork,
  formats: [openclaw, openclawDatabase],
}

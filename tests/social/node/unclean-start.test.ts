import { expect, it } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

it.each([
  ['damaged', ['Page 7 is unreadable.']],
  ['sound', []],
])('reports a store as %s when its check ends before the node has started', async (state, damages) => {
  await using node = await socialNode({
    async startWriter(data, notify) {
      const started = await inlineWriter(systemClock)(data, notify)
      notify({ news: 'integrity', stage: 'full', damages })
      const facts = async () => ({ ...(await started.writer.facts()), unclean: true })
      return { ...started, writer: { ...started.writer, facts } }
    },
  })
  expect((await node.call('status.get', {})).integrity).toMatchObject({ state, problems: damages })
})

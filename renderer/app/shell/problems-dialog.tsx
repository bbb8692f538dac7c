import type { ListedProblem } from '../../../node-core/contract/api/problems.ts'
import { Modal } from '../../components/overlays/modal.tsx'
import { ProblemList } from '../../components/problem-list.tsx'
import { useText } from '../language/language.tsx'

export default function ProblemsDialog({ items, close }: { items: readonly ListedProblem[]; close: () => void }) {
  return (
    <Modal title={useText()('app.status.trouble')} close={close}>
      <ProblemList items={items} onLeave={close} />
    </Modal>
  )
}

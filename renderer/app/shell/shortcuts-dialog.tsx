import { Modal } from '../../components/overlays/modal.tsx'
import { Shortcuts } from '../../screens/help/shortcuts.tsx'
import { useText } from '../language/language.tsx'

export default function ShortcutsDialog({ close }: { close: () => void }) {
  const text = useText()
  return (
    <Modal title={text('commands.shortcuts')} close={close}>
      <Shortcuts />
    </Modal>
  )
}

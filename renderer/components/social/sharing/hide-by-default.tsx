import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useSnapshot } from '../../../queries/api.ts'
import { Switch } from '../../forms/switch.tsx'

/** The account's setting to hide personal details, which new shares start from. */
export function HideByDefault({ label }: { label: string }) {
  const { data, refetch } = useSnapshot('hide-personal', shares['shares.get-words'], {})
  return (
    <Switch
      label={label}
      checked={data && Boolean(data.hidePersonal)}
      save={(call, hidePersonal) => call(shares['shares.set-words'], { hidePersonal }).then(() => refetch())}
    />
  )
}

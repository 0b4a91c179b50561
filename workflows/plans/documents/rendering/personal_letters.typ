// A copy of a letter for each recipient, with a QR code. This file is appended to forms.typ and uses its functions.
#{
  let (copies, emblem) = forms.personal
  set page(margin: (left: 30mm, right: 20mm, top: 25mm, bottom: 12mm), header: none, footer: none)
  let emblem = box(width: 34mm, height: 30mm, if emblem != () { image(bytes(emblem), width: 100%, height: 100%, fit: "contain") })
  for copy in copies {
    pagebreak(weak: true)
    for one in copy.blocks { part(one, emblem) }
    block(above: 4mm, breakable: false, width: 100%, stroke: 0.5pt, inset: 1.5mm, grid(
      columns: (27mm, 1fr), column-gutter: 3mm, align: horizon,
      image(bytes(copy.qr), format: "png", scaling: "pixelated", width: 100%),
      scaled(0.85, { par(strong(kept(copy.name))); par(kept(copy.note)); par(copy.address) }),
    ))
  }
}

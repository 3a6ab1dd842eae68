-- One request, again and again. Arguments: a file with its body or "-", a header or "-", and a file with that header's values.
-- Without that file, each request has a new value.
local name, values, prefix, sent = nil, {}, nil, 0

function init(args)
  if args[1] ~= "-" then
    wrk.method = "POST"
    wrk.body = io.open(args[1], "rb"):read("*a")
  end
  name = args[2]
  if args[3] then
    for line in io.lines(args[3]) do values[#values + 1] = line end
  end
  prefix = io.open("/proc/sys/kernel/random/uuid"):read("*l")
  if name == "-" then
    local same = wrk.format()
    request = function() return same end
  end
end

function request()
  sent = sent + 1
  wrk.headers[name] = #values > 0 and values[math.random(#values)] or prefix .. "-" .. sent
  return wrk.format()
end

-- For wrk: each request comes from one of 20,000 clients, chosen at random. The argument is the seed.
local requests = {}

function init(args)
  math.randomseed(tonumber(args[1]))
  for i = 1, 20000 do
    requests[i] = wrk.format(nil, nil, { ["X-Client"] = "client-" .. i })
  end
end

function request()
  return requests[math.random(#requests)]
end
